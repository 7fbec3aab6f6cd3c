// Client: sends HTTP/1.1 requests to one address.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/move_only_function.h"
#include "raft/base/payload.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/web/request.h"

namespace raft::http {

struct ClientOptions {
  std::shared_ptr<Tls> tls = nullptr;  // Null: no https.
  Milliseconds progress{5000};         // For connecting, and for some bytes
                                       // to move.
  size_t head_bytes_max = 16 << 10;    // Of an answer,
  size_t answer_bytes_max = 64 << 10;  // and of its body, unless it is heard.
};

// One connection, made when it is needed and kept while both ends like it, and
// one call at a time. Nothing is sent twice: what became of a request whose
// answer is an error nobody knows. Belongs to the loop's thread; callbacks run
// there, later than the call, and none once it is destroyed.
class Client {
 public:
  using OnAnswer = MoveOnlyFunction<void(Result<Response>)>;
  // Sees the head of an answer; an error ends the call.
  using OnHead = MoveOnlyFunction<Result<void>(const Response&)>;
  // Sees the next bytes of its body; the same.
  using OnBytes = MoveOnlyFunction<Result<void>(std::string_view)>;

  Client(Loop& loop, Address address, ClientOptions options);
  ~Client();

  // Sends `request`, with `more` behind its body, and waits for the answer:
  // once all is sent, for at most `patience` until some of it comes.
  // REQUIRES: the last call has ended.
  void Call(Request request, Payload more, Milliseconds patience,
            OnAnswer done);
  // The same for an answer without end, which is heard as it comes, as long as
  // some of it comes within ClientOptions::progress. `done` has no body.
  void Hear(Request request, OnHead head, OnBytes bytes, OnAnswer done);
  // False if the last call had no connection: then nobody has heard of it.
  bool has_sent() const;

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace raft::http
