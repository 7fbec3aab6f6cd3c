// Boost.Asio's own functions, compiled once instead of in each file.
#ifdef BOOST_ASIO_SEPARATE_COMPILATION
#include <boost/asio/impl/src.hpp>
#endif
