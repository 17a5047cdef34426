/// Tests of unsafe recovery.
@NullMarked
package dev.cairn.pd.unsaferecovery;

import org.jspecify.annotations.NullMarked;
