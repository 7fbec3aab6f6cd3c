#include "harness/lin/formats/wrapper.h"

#include <algorithm>
#include <utility>

namespace harness {
namespace {

class MemberScanner {
 public:
  MemberScanner(std::string_view text, bool is_edn)
      : text_(text), is_edn_(is_edn) {}

  WrapperMembers Scan(bool with_elements) {
    WrapperMembers found;
    while (SkipSeparators()) {
      if (text_[at_] == '}') {
        found.end = at_ + 1;
        break;
      }
      std::string_view name = SkipValue();
      if (name.size() > 1 && name.starts_with('"')) name.remove_suffix(1);
      if (name.starts_with('"') || name.starts_with(':')) name.remove_prefix(1);
      if (!SkipSeparators()) break;
      WrapperMember member{std::string(name), at_};
      if (with_elements) member.element_names = ElementNames();
      member.value = SkipValue();
      found.members.push_back(std::move(member));
    }
    return found;
  }

 private:
  // Also skips tags. Returns false at the end of the text.
  bool SkipSeparators() {
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (is_edn_ && c == ';') {
        at_ = std::min(text_.find('\n', at_), text_.size() - 1);
      } else if (is_edn_ && c == '#' && !text_.substr(at_).starts_with("##")) {
        at_ = std::min(text_.find_first_of(" \n{[(\"", at_), text_.size()) - 1;
      } else if (!std::string_view(" \t\r\n,").contains(c) &&
                 (is_edn_ || c != ':')) {
        return true;
      }
    }
    return false;
  }

  std::string_view SkipValue() {
    const size_t begin = at_;
    int depth = 0;
    do {
      const char c = text_[at_++];
      if (c == '"') {
        while (at_ < text_.size() && text_[at_] != '"') {
          at_ += text_[at_] == '\\' ? 2 : 1;
        }
        ++at_;
      } else if (c == '\\') {
        ++at_;
      } else if (c == '{' || c == '[' || c == '(') {
        ++depth;
      } else if (c == '}' || c == ']' || c == ')') {
        --depth;
      } else if (depth == 0) {
        at_ = text_.find_first_of(" \t\r\n,{}[]()\"", at_);
      }
    } while (depth > 0 && at_ < text_.size());
    at_ = std::min(at_, text_.size());
    return text_.substr(begin, at_ - begin);
  }

  std::vector<std::string> ElementNames() const {
    if (text_[at_] != '[' && text_[at_] != '(') return {};
    MemberScanner element(text_.substr(at_ + 1), is_edn_);
    if (!element.SkipSeparators() || element.text_[element.at_++] != '{') {
      return {};
    }
    std::vector<std::string> names;
    for (WrapperMember& member :
         element.Scan(/*with_elements=*/false).members) {
      names.push_back(std::move(member.name));
    }
    return names;
  }

  std::string_view text_;
  bool is_edn_;
  size_t at_ = 0;
};

}  // namespace

WrapperMembers ScanMembers(std::string_view text, bool is_edn) {
  return MemberScanner(text, is_edn).Scan(/*with_elements=*/true);
}

}  // namespace harness
