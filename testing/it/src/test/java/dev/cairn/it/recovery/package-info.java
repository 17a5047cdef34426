/// Tests of `cairn pd-recover` and of unsafe recovery.
@NullMarked
package dev.cairn.it.recovery;

import org.jspecify.annotations.NullMarked;
