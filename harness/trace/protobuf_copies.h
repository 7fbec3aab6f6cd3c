// Two copies of protobuf in one program call each other's functions, and crash.
#pragma once

namespace harness {

// If the program holds more than one copy, prints them with the remedy, and
// exits with code 2. It calls no function of protobuf.
void RequireOneProtobuf();

}  // namespace harness
