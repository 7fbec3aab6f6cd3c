// BuiltIn: the in-process subject that a program is linked with.
#pragma once

#include <functional>
#include <memory>

#include "harness/subject/subject.h"

namespace harness::subject {

// It runs the clusters whose I/O mode is `node`.
struct BuiltIn {
  // Null: the program has none. Several threads may call it at once.
  std::function<std::unique_ptr<Subject>()> make = nullptr;
  // If true, every run uses it, and the program takes no --subject.
  bool is_only_subject = false;
};

}  // namespace harness::subject
