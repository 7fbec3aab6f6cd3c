#include "harness/backends/node/checks/message_queue.h"

#include "harness/backends/node/events.h"
#include "invariants/milestones.h"
#include "raft/wire/encoded_size.h"

namespace harness::node_sim {

void MessageQueue::ForgetSeenMessages() {
  while (!waiting_.empty() &&
         waiting_.front().task <= executor_.taken(WorkerId::kLoop)) {
    --surely_.messages;
    --perhaps_.messages;
    surely_.bytes -= waiting_.front().data_bytes;
    perhaps_.bytes -= waiting_.front().encoded_bytes;
    waiting_.pop_front();
  }
}

void MessageQueue::CheckDrop() {
  const Settings& settings = run_.settings;
  if (perhaps_.messages >= settings.messages_max) {
    run_.events.Reach(invariants::Milestone::kMessagesAtLimit);
  } else if (perhaps_.bytes >= settings.message_bytes_max) {
    run_.events.Reach(invariants::Milestone::kMessageBytesAtLimit);
  } else {
    run_.events.Violate(kRefusalsHaveACause, "message",
                        "node {} drops a message while {} messages with {} "
                        "bytes wait for its loop, but messages_max is {} and "
                        "message_bytes_max is {}",
                        node_, perhaps_.messages, perhaps_.bytes,
                        settings.messages_max, settings.message_bytes_max);
  }
}

void MessageQueue::Offered(const raft::Message& message, bool taken) {
  const Settings& settings = run_.settings;
  ForgetSeenMessages();
  if (!taken) return CheckDrop();
  if (surely_.messages >= settings.messages_max ||
      surely_.bytes >= settings.message_bytes_max) {
    run_.events.Violate(kResourcesAreBounded, "queued_messages",
                        "node {} takes a message while {} messages with {} "
                        "bytes wait for its loop, but messages_max is {} and "
                        "message_bytes_max is {}",
                        node_, surely_.messages, surely_.bytes,
                        settings.messages_max, settings.message_bytes_max);
  }
  Waiting added = {.task = executor_.taken(WorkerId::kLoop) +
                           executor_.queued(WorkerId::kLoop),
                   .encoded_bytes = raft::wire::EncodedSize(message)};
  ++perhaps_.messages;
  perhaps_.bytes += added.encoded_bytes;
  if (settings.batch_delay != 0 && message.type == raft::MessageType::kProp)
    return;
  for (const raft::Entry& entry : message.entries)
    added.data_bytes += entry.data.size();
  if (message.snapshot != nullptr)
    added.data_bytes += message.snapshot->data.size();
  ++surely_.messages;
  surely_.bytes += added.data_bytes;
  waiting_.push_back(added);
}

}  // namespace harness::node_sim
