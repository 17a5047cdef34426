@NullMarked
package dev.cairn.pd.schedule.driver;

import org.jspecify.annotations.NullMarked;
