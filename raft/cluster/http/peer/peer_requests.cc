#include "raft/cluster/http/peer/peer_requests.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/peer/checksums.h"
#include "raft/cluster/http/peer/message_body.h"
#include "raft/cluster/http/peer/peer_checks.h"
#include "raft/wire/codec.h"

namespace raft::http {
namespace {

// To decode fewer takes less than a millisecond.
constexpr size_t kLongBytes = 1 << 20;

// RFC 3339, in UTC, with nanoseconds.
std::string Now(const Loop* loop) {
  const auto date =
      loop == nullptr ? std::chrono::system_clock::now() : loop->door()->Date();
  const auto now = date.time_since_epoch();
  const auto seconds = std::chrono::floor<std::chrono::seconds>(now);
  const auto rest =
      std::chrono::duration_cast<std::chrono::nanoseconds>(now - seconds);
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:09}Z",
                     fmt::gmtime(static_cast<time_t>(seconds.count())),
                     rest.count());
}

std::optional<Response> RefuseStream(const PeerOptions& options,
                                     const Members& members,
                                     const Request& request) {
  if (auto refusal = RefuseSender(options, request)) return refusal;
  const auto wish = StreamWishOf(request);
  if (!wish) {
    return Refusal(404,
                   "invalid stream path: expected /raft/stream/message/ID or "
                   "/raft/stream/msgapp/ID");
  }
  const auto standing = members.StandingOf(wish->from);
  if (standing == Members::Standing::kRemoved) {
    return Refusal(410, fmt::format("node {} was removed from the cluster",
                                    IdText(wish->from)));
  }
  if (standing == Members::Standing::kUnknown) {
    return Refusal(
        404, fmt::format("node {} is not known here yet", IdText(wish->from)));
  }
  return RefuseMisdirected(options.own, request);
}

// What RefuseSender has accepted is well-formed wherever there is a gate.
PeerIdentity SenderOrNobody(const PeerOptions& options,
                            const Request& request) {
  return SenderIdentity(options, request).value_or(PeerIdentity());
}

Result<Message> VerifiedMessage(const PeerOptions& options, Request& request) {
  const auto sound = VerifyChecksum(options, request.headers, request.body);
  if (!sound) return std::unexpected(sound.error());
  return wire::TakeMessage(std::move(request.body));
}

// Go's dialer looks at the version before it looks at the status.
void AddStreamHeaders(const PeerOptions& options, const Request& request,
                      Headers& headers) {
  constexpr std::string_view kVersion = "X-Server-Version";
  headers.Add(kVersion, AnswerHeaders(options.own).Get(kVersion));
  AddOwnIdentity(options, SenderOrNobody(options, request), headers);
}

}  // namespace

// Who sends may be unknown: a node that was away for long hears of a new leader
// only so.
std::optional<Response> PostedMessages::Refuse(const Request& request) {
  return RefuseSender(options_, request);
}

uint64_t PostedMessages::BodyBytesMax(const Request& request) {
  return BeginsAsSnapshot(request.body) ? options_.snapshot_bytes_max
                                        : options_.frame_bytes_max;
}

void PostedMessages::OnPartialBody(const Request& request, size_t bytes) {
  if (!BeginsAsSnapshot(request.body) && !BeginsAsAppend(request.body)) return;
  if (const auto from = IdFrom(request.headers.Get("X-Server-From")))
    bulk_(*from, bytes);
}

void PostedMessages::Handle(Request&& request, Answer answer) {
  const Named named = SenderOf(request);
  const size_t bytes = request.body.size();
  const PeerIdentity sender = SenderOrNobody(options_, request);
  if (bytes < kLongBytes) {
    return Take(sender, named, VerifiedMessage(options_, request), bytes,
                std::move(answer));
  }
  decoding_.Post([this, sender, named, bytes, request = std::move(request),
                  answer = std::move(answer)]() mutable {
    auto message = VerifiedMessage(options_, request);
    loop_.Post([this, sender, named, bytes, message = std::move(message),
                answer = std::move(answer)]() mutable {
      Take(sender, named, std::move(message), bytes, std::move(answer));
    });
  });
}

void PostedMessages::Take(const PeerIdentity& sender, const Named& named,
                          Result<Message> message, size_t bytes,
                          Answer answer) {
  Response response = Judge(sender, std::move(message), bytes);
  if (response.status == 400) response.headers.Set("Connection", "close");
  if (named && response.status == 204) named_(named->first, named->second);
  AddOwnIdentity(options_, sender, response.headers);
  answer.Send(std::move(response));
}

Response PostedMessages::Judge(const PeerIdentity& sender,
                               Result<Message> message, size_t bytes) {
  if (!message) return Refusal(400, message.error().Text());
  if (message->to != options_.own.node) {
    return Refusal(412,
                   fmt::format("this is node {}, the message is for {}",
                               IdText(options_.own.node), IdText(message->to)));
  }
  if (members_.StandingOf(message->from) == Members::Standing::kRemoved) {
    return Refusal(403, fmt::format("node {} was removed from the cluster",
                                    IdText(message->from)));
  }
  const Result<void> admitted = AdmitMessage(options_, sender, *message);
  if (!admitted) return Refusal(412, admitted.error().Text());
  taken_(message->from, bytes);
  // A short chunk arrives in one piece.
  if (message->type == MessageType::kSnap) bulk_(message->from, bytes);
  const auto delivered = receiver_.Deliver(*std::move(message));
  if (!delivered) return Refusal(500, delivered.error().Text());
  return {.status = 204};
}

std::optional<Response> WantedStreams::Refuse(const Request& request) {
  auto refusal = RefuseStream(options_, members_, request);
  if (refusal) AddStreamHeaders(options_, request, refusal->headers);
  return refusal;
}

void WantedStreams::Handle(Request&& request, Answer answer) {
  std::optional<StreamWish> wish = StreamWishOf(request);
  RAFT_CHECK(wish.has_value(), "accepted the invalid stream path {}",
             request.target);
  Response head;
  wish->checked = options_.checksums && HasCheckedBlocks(request.headers);
  if (wish->checked) head.headers.Add(kBlocksHeader, "1");
  AddStreamHeaders(options_, request, head.headers);
  if (auto stream = answer.Begin(head)) attach_(*wish, std::move(stream));
}

void Probes::Handle(Request&& request, Answer answer) {
  if (const auto from = IdFrom(request.headers.Get("X-Server-From")))
    probed_(*from);
  answer.Send(
      {.status = 200,
       .headers = {{"Content-Type", "application/json"}},
       .body = fmt::format("{{\"OK\":true,\"Now\":\"{}\"}}\n", Now(loop_))});
}

}  // namespace raft::http
