// As asio.cc, for TLS. A program may bring either of the two itself.
#ifdef BOOST_ASIO_SEPARATE_COMPILATION
#include <boost/asio/ssl/impl/src.hpp>
#endif
