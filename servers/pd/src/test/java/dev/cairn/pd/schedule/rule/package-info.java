/// Tests of placement rules.
@NullMarked
package dev.cairn.pd.rule;

import org.jspecify.annotations.NullMarked;
