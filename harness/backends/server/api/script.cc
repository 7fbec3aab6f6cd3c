#include "harness/backends/server/api/script.h"

#include <fmt/format.h>

#include <string_view>
#include <utility>

#include "harness/world/printable.h"

namespace harness::server_sim {
namespace {

constexpr uint64_t kAttemptsMax = 8;
constexpr Micros kRetryPause = 400 * kMillisecond;

std::string Excerpt(std::string_view text) {
  constexpr size_t kShownBytes = 120;
  return Printable(text.substr(0, kShownBytes));
}

// The response to HEAD has no body that would tell.
bool IsOverloaded(const RawResponse& response) {
  return response.status == 503 &&
         (response.body.empty() || response.body.ends_with("overloaded\n"));
}

}  // namespace

ScriptClient::ScriptClient(Run& run, Servers& servers, raft::http::Loop& loop,
                           NodeId at, std::unique_ptr<Script> script,
                           Random random)
    : run_(run),
      servers_(servers),
      client_(std::make_shared<RawClient>(run, servers, loop)),
      script_(std::move(script)),
      random_(random),
      at_(at),
      pause_max_(random_.Below(4) == 0 ? 200 * kMillisecond : kMillisecond) {
  Pause(0);
}

void ScriptClient::Insist() {
  if (refusal_.empty()) return;
  insists_until_ = run_.now() + (kElectionBound / 2);
  idle_ = false;
  Pause(0);
}

bool ScriptClient::GoesOn() {
  if (insists_until_ == kNever) {
    if (!exchange_ && !pauses_) {
      if (std::optional<Exchange> next = script_->Next(random_))
        exchange_ = std::make_unique<Exchange>(*std::move(next));
      attempts_ = 0;
    }
    return exchange_ && !pauses_ && ++attempts_ <= kAttemptsMax;
  }
  if (refusal_.empty()) return false;
  if (run_.now() < insists_until_) return true;
  run_.events.Violate("progress", "server.api",
                      "without any fault, member {} keeps refusing {}: {}", at_,
                      description_, Excerpt(refusal_));
  return false;
}

void ScriptClient::SendNext() {
  if (!GoesOn()) {
    idle_ = true;
    return client_->Close();
  }
  if (attempts_ > 1 || random_.Below(8) == 0)
    at_ = 1 + random_.Below(run_.settings.setup.nodes);
  if ((insists_until_ != kNever || attempts_ % 2 == 0) &&
      servers_.Leader() != raft::kNone)
    at_ = servers_.Leader();
  const std::optional<RawRequest>& raw = exchange_->raw;
  RawRequest request =
      raw ? *raw : DrawFraming(exchange_->request, at_, random_);
  description_ = request.Describe();
  client_->Send(at_, std::move(request),
                std::bind_front(&ScriptClient::OnResponse, this));
}

bool ScriptClient::IsUnavailable(const RawResponse& response) const {
  if (IsOverloaded(response) && run_.settings.client_connections != 0)
    return true;
  return exchange_->needs_node && response.status != exchange_->status &&
         (response.status == 307 || response.status == 503 ||
          response.status == 504 || response.status == 507);
}

void ScriptClient::OnResponse(const std::optional<RawResponse>& response) {
  run_.Note(Timeline::Kind::kObservation, at_, "At member {}, {} gets {}.", at_,
            description_,
            response ? std::to_string(response->status) : "no response");
  std::string wrong;
  refusal_.clear();
  if (!response || IsUnavailable(*response)) {
    const bool is_unknown = !response || response->status == 504;
    if (is_unknown && !exchange_->is_idempotent) attempts_ = kAttemptsMax;
    if (response && response->status == 503 && !IsOverloaded(*response))
      refusal_ = response->body;
    if (response && response->status == 503 &&
        response->Number("Retry-After") == 0 &&
        !description_.contains("/-/livez") &&
        !description_.contains("/-/readyz"))
      wrong = "status 503 without Retry-After";
    Pause(kRetryPause);
  } else {
    wrong = FindMismatch(*response);
    exchange_.reset();
    Pause(random_.Below(pause_max_));
  }
  if (wrong.empty()) return;
  run_.events.Violate(kResponsesAreValid, "api",
                      "member {} answered {} with {}", at_, description_,
                      wrong);
}

std::string ScriptClient::FindMismatch(const RawResponse& response) const {
  const Exchange& expected = *exchange_;
  if (expected.applies != nullptr && !expected.applies(response)) return "";
  if (response.status != expected.status) {
    return fmt::format("status {} instead of {}: {}", response.status,
                       expected.status, Excerpt(response.body));
  }
  for (const std::string& part : expected.parts) {
    if (!response.head.contains(part) && !response.body.contains(part))
      return fmt::format("a response that lacks '{}'", Excerpt(part));
  }
  if (expected.body && response.body != *expected.body) {
    return fmt::format("'{}' instead of '{}'", Excerpt(response.body),
                       Excerpt(*expected.body));
  }
  return expected.on_passed == nullptr ? "" : expected.on_passed(response);
}

}  // namespace harness::server_sim
