@NullMarked
package dev.cairn.pd.api.grpc.etcd;

import org.jspecify.annotations.NullMarked;
