/// HTTP clients, text output and temporary directories, shared by the tools and the command line.
@NullMarked
package dev.cairn.tools.io;

import org.jspecify.annotations.NullMarked;
