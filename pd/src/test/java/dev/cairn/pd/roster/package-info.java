/// Tests of membership changes on the PD leader.
@NullMarked
package dev.cairn.pd.roster;

import org.jspecify.annotations.NullMarked;
