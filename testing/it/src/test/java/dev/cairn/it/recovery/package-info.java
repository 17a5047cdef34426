/// Tests of `cairn pd-recover`.
@NullMarked
package dev.cairn.it.recovery;

import org.jspecify.annotations.NullMarked;
