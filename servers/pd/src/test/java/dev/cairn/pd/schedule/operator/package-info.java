@NullMarked
package dev.cairn.pd.schedule.operator;

import org.jspecify.annotations.NullMarked;
