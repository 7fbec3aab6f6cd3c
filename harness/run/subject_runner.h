// SubjectRunner: one thread's runs of a subject, with checks of its
// determinism.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/backends/subject/session.h"
#include "harness/run/run.h"
#include "harness/trace/subject_settings.h"
#include "raft/base/error.h"

namespace harness {

// A subject's run costs far more per action, and short runs minimize better.
inline constexpr uint64_t kSubjectSteps = 500;

struct SubjectSpec {
  // Called once by each thread. Empty: the campaign tests this library.
  std::function<raft::Result<std::shared_ptr<subject::Session>>()> open;
  SubjectSettings settings;  // Without the name and the options.
  // The subject runs the last of every so many seeds, and this library the
  // rest.
  uint64_t one_in = 1;

  bool Runs(uint64_t seed) const {
    return open != nullptr && seed % one_in == one_in - 1;
  }
};

class SubjectRunner {
 public:
  // `spec` must outlive this.
  explicit SubjectRunner(const SubjectSpec& spec) : spec_(spec) {}

  // As Runner::Run, and fills in RunResult::subject. An error may also mean
  // that the subject did not start or broke the protocol.
  raft::Result<RunResult> Run(const RunSpec& spec,
                              const std::atomic<bool>* interrupted = nullptr);

 private:
  raft::Result<RunResult> RunOnce(const RunSpec& spec,
                                  const std::atomic<bool>* interrupted);
  void Repeat(const RunSpec& spec, RunResult& result);

  const SubjectSpec& spec_;
  std::shared_ptr<subject::Session> session_;
  Runner runner_;
  SubjectSettings settings_;  // Of the last run.
  uint64_t runs_ = 0;
  // By signature, the actions of the shortest run that was repeated.
  std::map<std::string, size_t> shortest_;
};

}  // namespace harness
