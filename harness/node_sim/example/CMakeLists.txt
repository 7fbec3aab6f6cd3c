# The targets of a raft_simulation, against an installed Raftproof.
# docs/testing-your-state-machine.md explains them.
cmake_minimum_required(VERSION 3.25)
project(Bank CXX)
find_package(Raftproof REQUIRED COMPONENTS simulator)
link_libraries(Raftproof::simulator)
set(mains ${Raftproof_DIR}/../../../share/raftproof/examples/harness/node_sim)

add_executable(bank bank.cc ${mains}/program_main.cc)

enable_testing()
add_executable(bank_test bank.cc ${mains}/test_main.cc)
add_test(NAME bank COMMAND bank_test --runs 50 --traces traces
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

add_executable(bank_fuzz EXCLUDE_FROM_ALL bank.cc ${mains}/fuzz_main.cc)
target_compile_options(bank_fuzz PRIVATE -fsanitize=fuzzer-no-link
                       -fno-sanitize-coverage=trace-cmp,stack-depth)
target_link_options(bank_fuzz PRIVATE -fsanitize=fuzzer)
