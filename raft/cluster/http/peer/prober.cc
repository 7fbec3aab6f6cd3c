#include "raft/cluster/http/peer/prober.h"

#include "raft/cluster/http/peer/identity.h"

namespace raft::http {

Prober::Prober(PeerContext& context, const Address& address)
    : context_(context),
      client_(context.loop, address,
              {.tls = context.options.tls,
               .progress = context.options.times.progress}),
      timer_(context.loop) {
  Probe();
}

void Prober::Probe() {
  using Clock = std::chrono::steady_clock;
  Request request;
  request.target = kProbingPath;
  // The only sign of life for an idle peer that cannot dial this node.
  request.headers.Add("X-Server-From", IdText(context_.options.own.node));
  client_.Call(
      std::move(request), {}, context_.options.times.progress,
      [this, begun = context_.loop.Now()](const Result<Response>& answer) {
        round_trip_.reset();
        if (answer && answer->status == 200) {
          const Clock::duration took = context_.loop.Now() - begun;
          round_trip_ =
              std::chrono::duration_cast<std::chrono::microseconds>(took);
          round_trips_->Add(took);
        }
        timer_.Set(context_.options.times.probing, [this] { Probe(); });
      });
}

}  // namespace raft::http
