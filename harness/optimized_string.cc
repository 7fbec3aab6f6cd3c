// Optimized code for std::string. The linker keeps the first copy of each
// template, and the subcommands, which are compiled at -O0, come before the
// libraries. This file comes before both. If a profile of raftproof shows tiny
// functions of another template, instantiate that template here, too.
#include <string>

template class std::basic_string<char>;
