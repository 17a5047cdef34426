/// The `cairn pd` and `cairn store` commands: flags, configuration files and shutdown.
@NullMarked
package dev.cairn.cli.server;

import org.jspecify.annotations.NullMarked;
