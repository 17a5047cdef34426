/// `cairn http` and `cairn token`.
@NullMarked
package dev.cairn.cli.http;

import org.jspecify.annotations.NullMarked;
