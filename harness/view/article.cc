#include "harness/view/article.h"

#include <fmt/format.h>

#include "harness/view/page.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

// The colours are those of page/colours.css.
constexpr std::string_view kArticleStyle = R"(
html, body { display: block; height: auto; overflow: visible; }
article { max-width: 1000px; margin: auto; padding: 16px; overflow-wrap: anywhere; }
article h2 { margin: 20px 0 4px; }
article pre { white-space: pre-wrap; font: 13px/1.5 var(--mono); }
article li { font: 13px/1.7 var(--mono); }
.scrolls { overflow-x: auto; }
.plot { width: 100%; min-width: 850px; font: 13px var(--sans); }
.plot text { fill: var(--faint); }
.plot path { fill: none; stroke-width: 2; }
.request { margin: 6px 0; font: 13px/1.5 var(--mono); }
.request div { height: 6px; border-radius: 3px; }
.verdict { padding: 10px; background: var(--raised); border: 1px solid var(--line); }
.verdict.bad { border-color: var(--bad); }
)";

}  // namespace

void AddOutcome(const Trace& trace, const ReplayResult& result, uint64_t step,
                Frames& frames) {
  frames.differs_at = result.differs_at;
  if (const auto& shown =
          result.violation ? result.violation : trace.violation) {
    frames.violation = {*shown, step, !result.violation};
  }
}

std::string AsHtmlText(std::string_view text) {
  std::string html;
  for (const char c : text) {
    const bool is_markup = c == '<' || c == '>' || c == '&';
    html += is_markup ? fmt::format("&#{};", int{c}) : std::string(1, c);
  }
  return html;
}

std::string VerdictSentence(const Frames& frames) {
  std::string text = "No invariant is violated.";
  if (const auto& shown = frames.violation) {
    text = shown->stored
               ? fmt::format("The recorded violation of {} does not occur.",
                             shown->what.invariant)
               : fmt::format("{} is violated: {}.", shown->what.invariant,
                             shown->what.evidence);
  }
  if (frames.differs_at != 0) {
    text +=
        fmt::format(" The run differs from the recorded one after action {}.",
                    frames.differs_at);
  }
  return Printable(text, SIZE_MAX);
}

std::string ArticlePage(const Frames& frames, std::string_view body) {
  return fmt::format(
      "<!doctype html>\n<html lang='en'><meta charset='utf-8'><meta "
      "name='viewport' content='width=device-width'><title>{0}</title>"
      "<style>{1}{2}</style><article><h1>{0}</h1><p>{3}</p>"
      "<p class='verdict{7}'>{4}</p>{5}<pre>{6}</pre></article></html>\n",
      AsHtmlText(frames.title), PagePart("css"), kArticleStyle,
      AsHtmlText(frames.setup), AsHtmlText(VerdictSentence(frames)), body,
      AsHtmlText(frames.replay),
      frames.violation && !frames.violation->stored ? " bad" : "");
}

}  // namespace harness
