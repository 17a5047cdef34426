/// Log format and destinations: only errors for client commands, one line per event for servers.
@NullMarked
package dev.cairn.cli.log;

import org.jspecify.annotations.NullMarked;
