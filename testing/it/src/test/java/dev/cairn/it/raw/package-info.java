/// The raw API, through the official Java client and direct RPCs.
@NullMarked
package dev.cairn.it.raw;

import org.jspecify.annotations.NullMarked;
