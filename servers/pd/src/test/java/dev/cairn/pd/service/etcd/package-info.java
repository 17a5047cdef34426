@NullMarked
package dev.cairn.pd.service.etcd;

import org.jspecify.annotations.NullMarked;
