/// Tests of placement rules.
@NullMarked
package dev.cairn.pd.schedule.rule;

import org.jspecify.annotations.NullMarked;
