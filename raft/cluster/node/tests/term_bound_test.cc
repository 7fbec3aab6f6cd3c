// What docs/compatibility.md promises about a cleared `term_bound_step`.
#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace raft {
namespace {

// Runs a single member on `disk` for a while, and returns its identity.
IdentityRecord IdentityAfterARun(const durable::DiskOptions& disk,
                                 std::optional<Term> step) {
  {
    TestCluster cluster(
        1, [&](NodeOptions& options) { options.term_bound_step = step; },
        [&](NodeId id) {
          return DiskLog::Open(
                     disk,
                     [] {
                       return std::make_unique<durable::PosixFileSystem>();
                     },
                     TestOptions(id, 1).founders)
              .value();
        });
    cluster.Leader();
    cluster.Tick(5 * kElection);
  }
  durable::PosixFileSystem files;
  return ReadIdentityRecord(files, disk.snapshot_directory).value();
}

TEST(TermBoundStep, ClearingItSparesOnlyADirectoryWithoutABound) {
  const std::string root = testing::TempDir() + "/term_bound_step";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  const durable::DiskOptions disk = {.log_directory = root + "/log",
                                     .snapshot_directory = root + "/snap",
                                     .reserve_bytes = 0};
  IdentityRecord record = IdentityAfterARun(disk, std::nullopt);
  EXPECT_EQ(record.term_bound, 0U);
  EXPECT_EQ(record.voters, StoredVoters());

  record.term_bound = 100;  // As release 0.6.0 leaves it.
  durable::PosixFileSystem files;
  ASSERT_TRUE(durable::ReplaceFile(files, IdentityPath(disk.snapshot_directory),
                                   EncodeIdentityRecord(record)));
  EXPECT_EQ(IdentityAfterARun(disk, std::nullopt).voters.incoming, IdList{1});
}

}  // namespace
}  // namespace raft
