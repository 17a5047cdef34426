/// Tests of unsafe recovery.
@NullMarked
package dev.cairn.pd.rescue;

import org.jspecify.annotations.NullMarked;
