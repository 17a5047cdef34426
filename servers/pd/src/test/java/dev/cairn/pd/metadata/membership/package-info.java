/// Tests of membership changes on the PD leader.
@NullMarked
package dev.cairn.pd.metadata.membership;

import org.jspecify.annotations.NullMarked;
