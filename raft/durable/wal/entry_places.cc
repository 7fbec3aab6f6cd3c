#include "raft/durable/wal/entry_places.h"

#include "raft/base/check.h"

namespace raft::wal {

void Remember(const EntryPlace& place, std::vector<EntryPlace>& places) {
  while (!places.empty() && places.back().index >= place.index) {
    places.pop_back();
  }
  places.push_back(place);
}

void EntryPlaces::Note(const EntryPlace& place) {
  RAFT_CHECK(place.index != 0, "the entry at offset {} has index 0",
             place.offset);
  RAFT_CHECK(remembered_.index == 0 || place.segment != remembered_.segment ||
                 place.offset > remembered_.offset,
             "entry {} at offset {} is not after entry {} at offset {}",
             place.index, place.offset, remembered_.index, remembered_.offset);
  const bool follows = remembered_.index != 0 && place.index == last_ + 1 &&
                       place.segment == remembered_.segment &&
                       place.offset - remembered_.offset < place_bytes_;
  last_ = place.index;
  if (follows) return;
  remembered_ = place;
  Remember(place, places_);
}

}  // namespace raft::wal
