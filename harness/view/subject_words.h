// Words for a subject's runs. They use only what the subject has reported.
#pragma once

#include <cstdint>
#include <string>

#include "harness/trace/trace.h"
#include "harness/view/frames.h"

namespace harness {

// --without, --ignore, --with and --level, each after a space.
std::string SettingsArguments(const SubjectSettings& settings);
// The backend's name, the settings and the options.
std::string DescribeCluster(const Cluster& cluster);

// As Phrase and Label in words.h, from the labels of a subject's message.
std::string SubjectPhrase(const ShownMessage& message, const Frames& frames);
std::string SubjectLabel(const ShownMessage& message, const Frames& frames);

// How a node's list changed, like `applies command 101`. Empty if it did not.
std::string ListChange(const ShownNode& before, const ShownNode& after);

// Replaces the texts of the calls by those in the steps' notes (see
// TextPrefix), and removes these notes and the prefixes of others.
void UseSubjectTexts(Frames& frames);

// The start of a step's sentence, if it differs from that for this library.
std::string SubjectOpening(const Frames& frames, uint64_t number);

}  // namespace harness
