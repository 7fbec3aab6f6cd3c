# Installs the same files as `ci/install core durable cluster`, from the same
# templates.

function(_raftproof_install_template template folder file)
  configure_file("cmake/${template}.in" "package/${file}" @ONLY)
  install(FILES "${PROJECT_BINARY_DIR}/package/${file}"
          DESTINATION "lib/${folder}" COMPONENT headers)
endfunction()

# `base` is the component that `name` depends on, or empty. Of its `files`, the
# public headers are installed.
function(_raftproof_install name base files)
  install(TARGETS raftproof-${name} ARCHIVE DESTINATION lib COMPONENT archives)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS embed/public_headers.txt)
  file(STRINGS embed/public_headers.txt headers REGEX "^[^#]")
  foreach(header IN LISTS headers)
    if(NOT header IN_LIST files)
      continue()
    endif()
    cmake_path(GET header PARENT_PATH folder)
    install(FILES "${root}/${header}" DESTINATION "include/raftproof/${folder}"
            COMPONENT headers)
  endforeach()

  set(requires "${${name}_pkg_config}")
  set(libraries "${${name}_libraries}")
  set(before "")
  if(base)
    list(PREPEND requires "raftproof-${base} = ${version}")
    list(PREPEND libraries Raftproof::${base})
    set(before "include(\"\${CMAKE_CURRENT_LIST_DIR}/Raftproof-${base}.cmake\")")
  else()
    set(major ${PROJECT_VERSION_MAJOR})
    set(minor ${PROJECT_VERSION_MINOR})
    _raftproof_install_template(config.cmake cmake/Raftproof RaftproofConfig.cmake)
    _raftproof_install_template(version.cmake cmake/Raftproof
                                RaftproofConfigVersion.cmake)
  endif()
  foreach(package IN LISTS ${name}_packages)
    list(APPEND before "find_dependency(${package})")
  endforeach()
  list(JOIN before "\n" before)
  list(JOIN requires ", " requires)
  set(flags "-I\${prefix}/include/raftproof")
  set(defines "")
  set(options "")
  if(name STREQUAL cluster)
    set(defines ${boost_define})
    set(options "-include\${_raftproof_prefix}/include/raftproof/${asio_check}")
    string(APPEND flags " -D${defines} -include\${prefix}/include/raftproof/${asio_check}")
  endif()
  set(threads "")
  if("Threads" IN_LIST ${name}_packages)
    set(threads " -pthread")
  endif()
  _raftproof_install_template(component.pc pkgconfig raftproof-${name}.pc)
  _raftproof_install_template(component.cmake cmake/Raftproof
                              Raftproof-${name}.cmake)
endfunction()
