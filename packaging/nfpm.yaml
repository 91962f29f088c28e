# The contents of the packages for Debian, Fedora and Alpine. build.sh sets the variables.
name: zyre
arch: ${ARCH}
version: ${VERSION}
section: net
maintainer: The go-zyre authors <https://github.com/zyremesh/go-zyre>
description: |-
  Talk to the Zyre nodes of your network
  Programs on one network find each other without a server, exchange messages
  and files, and notice who leaves. This is their command line.
homepage: https://github.com/zyremesh/go-zyre
license: Apache-2.0
suggests: [curl] # for ship-log

contents:
  - { src: dist/build/package/zyre, dst: /usr/bin/zyre }
  - { src: dist/build/package/scripts/forward-file, dst: /usr/bin/forward-file }
  - { src: dist/build/package/scripts/forward-journal, dst: /usr/bin/forward-journal }
  - { src: dist/build/package/scripts/install-firmware, dst: /usr/bin/install-firmware }
  - { src: dist/build/package/scripts/ship-log, dst: /usr/bin/ship-log }
  - { src: dist/build/package/man/, dst: /usr/share/man/man1/, type: tree }
  - { src: dist/build/package/completions/zyre.bash, dst: /usr/share/bash-completion/completions/zyre }
  - { src: dist/build/package/completions/zyre.fish, dst: /usr/share/fish/vendor_completions.d/zyre.fish }
  - { src: dist/build/package/completions/zyre.zsh, dst: /usr/share/zsh/vendor-completions/_zyre, packager: deb }
  - { src: dist/build/package/completions/zyre.zsh, dst: /usr/share/zsh/site-functions/_zyre, packager: rpm }
  - { src: dist/build/package/completions/zyre.zsh, dst: /usr/share/zsh/site-functions/_zyre, packager: apk }
  - { src: dist/build/package/LICENSE, dst: /usr/share/doc/zyre/copyright }
  - { src: dist/build/package/THIRD_PARTY_LICENSES, dst: /usr/share/doc/zyre/THIRD_PARTY_LICENSES }
  - { src: dist/build/package/systemd/, dst: /usr/lib/systemd/system/, type: tree, packager: deb }
  - { src: dist/build/package/systemd/, dst: /usr/lib/systemd/system/, type: tree, packager: rpm }
  - { src: dist/build/package/systemd-preset/90-zyre.preset, dst: /usr/lib/systemd/system-preset/90-zyre.preset, packager: deb }
  - { src: dist/build/package/systemd-preset/90-zyre.preset, dst: /usr/lib/systemd/system-preset/90-zyre.preset, packager: rpm }
  - { src: dist/build/package/desktop/zyre-chat.desktop, dst: /usr/share/applications/zyre-chat.desktop }
  - { src: dist/build/package/desktop/zyre-chat.svg, dst: /usr/share/icons/hicolor/scalable/apps/zyre-chat.svg }
  # rpm removes only the directories that a package lists.
  - { dst: /usr/share/doc/zyre, type: dir, packager: rpm }
  - { dst: /usr/share/fish, type: dir, packager: rpm }
  - { dst: /usr/share/fish/vendor_completions.d, type: dir, packager: rpm }
  - { dst: /usr/share/icons/hicolor, type: dir, packager: rpm }
  - { dst: /usr/share/icons/hicolor/scalable, type: dir, packager: rpm }
  - { dst: /usr/share/icons/hicolor/scalable/apps, type: dir, packager: rpm }
  - { dst: /usr/share/zsh, type: dir, packager: rpm }
  - { dst: /usr/share/zsh/site-functions, type: dir, packager: rpm }

overrides:
  deb: &services
    scripts:
      postinstall: packaging/postinstall.sh
      preremove: packaging/preremove.sh
  rpm: *services

rpm:
  buildhost: localhost
