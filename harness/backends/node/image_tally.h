// What became of the crash images of real folders in this process. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/backends/node/folder_image.h"

namespace harness::node_sim {

struct ImageTally {
  uint64_t images = 0;
  uint64_t discarded = 0;  // Of those.
  // The first image with each key of a violation. A store's own threads may
  // keep a replay from making it again.
  std::map<std::string, FolderImage> failing;
};

void CountImage(bool discarded);
void KeepFailingImage(const std::string& key, const FolderImage& image);
// True if the tally has enough images to tell, and most were discarded.
bool MostImagesWereDiscarded();
// Returns the tally since the last call.
ImageTally TakeImageTally();

}  // namespace harness::node_sim
