#include "harness/backends/node/image_tally.h"

#include <mutex>
#include <utility>

namespace harness::node_sim {
namespace {

std::mutex tally_mutex;
ImageTally image_tally;

}  // namespace

void CountImage(bool discarded) {
  const std::scoped_lock lock(tally_mutex);
  ++image_tally.images;
  if (discarded) ++image_tally.discarded;
}

void KeepFailingImage(const std::string& key, const FolderImage& image) {
  const std::scoped_lock lock(tally_mutex);
  image_tally.failing.try_emplace(key, image);
}

bool MostImagesWereDiscarded() {
  constexpr uint64_t kImagesMin = 10;
  const std::scoped_lock lock(tally_mutex);
  return image_tally.images >= kImagesMin &&
         2 * image_tally.discarded > image_tally.images;
}

ImageTally TakeImageTally() {
  const std::scoped_lock lock(tally_mutex);
  return std::exchange(image_tally, {});
}

}  // namespace harness::node_sim
